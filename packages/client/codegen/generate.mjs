// Generates docs/reference/client-config.md. With `--check`, only verifies that the page is current.
// @boundaries-ignore The runner is a build script, and no published code imports it.
import { runGenerator } from '../../../tools/workspace/run-generator.mjs'

await runGenerator(new URL('main.ts', import.meta.url))
