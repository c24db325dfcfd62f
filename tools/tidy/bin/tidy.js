#!/usr/bin/env node
// Runs the repository checks and exits with a non-zero code if any fails.
import { join } from 'node:path'
import { runBundled } from '@ottla/rig/run'

await runBundled(join(import.meta.dirname, '..'), 'src/tidy.ts')
