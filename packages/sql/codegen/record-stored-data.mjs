// Records testdata/stored-vN for the current command version. docs/formats/sql.md says when to run it.
// @boundaries-ignore The runner is a build script, and no published code imports it.
import { runGenerator } from '../../../tools/workspace/run-generator.mjs'

await runGenerator(new URL('stored-data.ts', import.meta.url))
