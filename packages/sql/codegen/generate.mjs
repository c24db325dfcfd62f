// Generates docs/reference/sql-functions.md from the table of functions.
import { runGenerator } from '../../../tools/workspace/run-generator.mjs'

await runGenerator(new URL('functions-page.ts', import.meta.url))
