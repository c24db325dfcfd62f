import { connect, succeeded } from '@ottla/client'
import { BrokerProcess, type BrokerProgram } from '@ottla/rig'
import { firstByteOf } from '../first-byte.ts'
import { brokersOf, type CommonOptions, inTurn, parentFolderOf, programsOf, settingsOf } from '../options.ts'
import type { Column, Round } from '../report.ts'

export interface StartupOptions extends CommonOptions {
  readonly topics: number
  readonly partitions: number
}

export const startupColumns: readonly Column[] = [{ measure: 'readyMs', title: 'ready ms', digits: 0, better: 'less' }]

/**
 * Measures the milliseconds from exec to the first ApiVersions response: on an empty directory, on a restart, and after
 * a kill with topics.
 */
export async function benchStartup(options: StartupOptions, onRound: (round: Round) => void): Promise<void> {
  const programs = programsOf(await brokersOf(options))
  for (let round = 0; round < options.rounds; round++) {
    onRound({ row: 'node -e 0', broker: 'node', measures: { readyMs: await firstByteOf(['-e', '0']) } })
    for (const program of inTurn(programs, round)) await startThrice(program, options, onRound)
  }
}

async function startThrice(program: BrokerProgram, options: StartupOptions, onRound: (round: Round) => void) {
  const broker = await BrokerProcess.launch(program, { settings: settingsOf(options), ...parentFolderOf(options) })
  const report = (row: string) => onRound({ row, broker: broker.name, measures: { readyMs: broker.readyMs } })
  try {
    report('a new folder')
    await broker.stop()
    await broker.start()
    report('again')
    const client = await connect({ bootstrapServers: broker.bootstrap })
    for (let topic = 0; topic < options.topics; topic++) {
      succeeded(await client.admin.topics.create([{ name: `startup-${topic}`, partitions: options.partitions }]))
    }
    await client.close()
    await broker.kill()
    await broker.start()
    report(`after kill -9, ${options.topics * options.partitions} partitions`)
  } finally {
    await broker.dispose()
  }
}
