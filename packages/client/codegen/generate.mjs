// Generates docs/reference/client-config.md. With `--check`, only verifies that the page is current.
import { runGenerator } from '../../../tools/workspace/run-generator.mjs'

await runGenerator(new URL('main.ts', import.meta.url))
