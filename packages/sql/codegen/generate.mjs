// Generates docs/reference/sql-functions.md from the table of functions.
// @boundaries-ignore The runner is a build script, and no published code imports it.
import { runGenerator } from '../../../tools/workspace/run-generator.mjs'

await runGenerator(new URL('functions-page.ts', import.meta.url))
