import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  cacheFolder,
  compile,
  lastLines,
  makeTemporaryFolder,
  runProgram,
  ToolError,
  workspaceFolder,
} from '@ottla/rig'
import { type CommonOptions, inTurn } from './options.ts'
import type { Measures, Round } from './report.ts'

export interface StoreEnginesOptions extends CommonOptions {
  readonly keys: number
}

const peers = { lmdb: '3.5.9', 'classic-level': '3.0.0' }

/** Compares the Streams disk engine with embedded engines that install without a compiler. */
export async function benchStoreEngines(options: StoreEnginesOptions, onRound: (round: Round) => void): Promise<void> {
  await compile('packages/streams')
  const peersFolder = await bringPeers()
  const driver = join(workspaceFolder(), 'tools/bench/drivers/store-engines.mjs')
  for (let round = 0; round < options.rounds; round++) {
    for (const engine of inTurn(['ottla', ...Object.keys(peers)], round)) {
      const folder = makeTemporaryFolder('ottla-engine-', options.folder)
      const args = [driver, engine, folder, String(options.keys), peersFolder]
      const { code, stdout, stderr } = await runProgram(process.execPath, args, { timeoutMs: 600_000 }).finally(() =>
        rmSync(folder, { recursive: true, force: true }),
      )
      if (code !== 0) throw new Error(`${engine} failed:\n${lastLines(stderr, 15)}`)
      const byRow = JSON.parse(stdout.toString()) as Record<string, Measures>
      for (const [row, measures] of Object.entries(byRow)) onRound({ row, broker: engine, measures })
    }
  }
}

async function bringPeers(): Promise<string> {
  const sources = Object.entries(peers).map(([name, version]) => `${name}@${version}`)
  const folder = cacheFolder('engines', sources.join('+'))
  if (Object.keys(peers).every((name) => existsSync(join(folder, 'node_modules', name)))) return folder
  writeFileSync(join(folder, 'package.json'), '{ "private": true }\n')
  const args = ['install', '--no-audit', '--no-fund', '--ignore-scripts', '--loglevel=error', ...sources]
  const { code, stderr } = await runProgram('npm', args, { cwd: folder, timeoutMs: 300_000 })
  if (code !== 0) throw new ToolError(`npm could not install ${sources.join(' and ')}: ${lastLines(stderr, 5)}`)
  return folder
}
