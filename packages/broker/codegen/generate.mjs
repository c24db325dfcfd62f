// Generates the config, metrics and API reference pages, the runbooks, the dashboards and the alert rules. With
// `--check`, writes nothing and only checks that the files on disk are up to date.
// @boundaries-ignore The runner is a build script, and no published code imports it.
import { runGenerator } from '../../../tools/workspace/run-generator.mjs'

await runGenerator(new URL('main.ts', import.meta.url))
