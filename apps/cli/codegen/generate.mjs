// Generates the CLI's pages in docs/reference. With `--check`, only verifies that they are current.
// @boundaries-ignore The runner is a build script, and no published code imports it.
import { runGenerator } from '../../../tools/workspace/run-generator.mjs'

await runGenerator(new URL('main.ts', import.meta.url), { define: { OTTLA_VERSION: '"0"' } })
