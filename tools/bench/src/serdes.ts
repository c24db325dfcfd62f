import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder, lastLines, runProgram, workspaceFolder } from '@ottla/rig'
import type { Round } from './report.ts'

const CONFLUENT = '@confluentinc/schemaregistry@1.10.1'
const formats = ['Avro', 'Protobuf', 'JSON'] as const
const works = ['written', 'read'] as const

/** Compares Ottla's serdes with their underlying libraries and with Confluent's, in separate processes. */
export async function benchSerdes(url: string, seconds: number, onRound: (round: Round) => void): Promise<void> {
  const folder = await bringConfluent()
  for (const format of formats) {
    for (const work of works) {
      const driver = join(workspaceFolder(), 'tools/bench/drivers/serdes.mjs')
      const args = [driver, format, work, String(seconds), url, 'ottla', 'bare', 'confluent']
      const { code, stdout, stderr } = await runProgram(process.execPath, args, { cwd: folder, timeoutMs: 300_000 })
      if (code !== 0) throw new Error(`${format}, ${work}: ${lastLines(stderr, 15)}`)
      const [own, bare, confluent] = JSON.parse(lastLines(stdout.toString(), 1)) as [number, number, number]
      const row = `${format}, ${work}`
      const measures = { perCpuSecond: own, ofBare: own / bare, ofConfluent: own / confluent }
      onRound({ row, broker: 'ottla', measures })
      onRound({ row, broker: 'bare library', measures: { perCpuSecond: bare } })
      onRound({ row, broker: CONFLUENT, measures: { perCpuSecond: confluent } })
    }
  }
}

async function bringConfluent(): Promise<string> {
  const folder = cacheFolder('clients', CONFLUENT.replaceAll(/[^\w.-]+/g, '-'))
  const manifest = join(folder, 'package.json')
  if (!existsSync(manifest)) writeFileSync(manifest, '{ "private": true }\n')
  if (existsSync(join(folder, 'node_modules/@confluentinc/schemaregistry'))) return folder
  const args = ['install', '--no-audit', '--no-fund', '--ignore-scripts', '--loglevel=error', CONFLUENT]
  const { code, stderr } = await runProgram('npm', args, { cwd: folder, timeoutMs: 300_000 })
  if (code !== 0) throw new Error(`npm could not install ${CONFLUENT}: ${lastLines(stderr, 5)}`)
  return folder
}
