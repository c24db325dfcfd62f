import assert from 'node:assert/strict'
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { succeeded } from '@ottla/client'
import { BrokerProcess, ottla, ottlaBuild, ottlaFile, runProgram } from '@ottla/rig'
import { until } from '../cluster/topic.ts'
import { withClient } from '../load/with-client.ts'
import { oldBuild } from './old-build.ts'

const BEFORE_MARKER = ['9c55fcf', '535c6d43', '0.2.0']
const WITH_MARKER = ['d4b09c04', '0.3.0', '0.4.0', '0.5.0', '0.6.0']
const FIRST_OFFSET = '0'.repeat(20)
const RECORDS = Array.from({ length: 2_000 }, (_, number) => `click ${number}\n`).join('')

/**
 * Goes back to each release and forward again, first with topics, offsets, settings and users, and then with a tiered
 * topic as well. Throws if a release starts when it should not, or if anything has changed afterwards.
 */
export async function goBackAndForward(say: (line: string) => void): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-going-back-'))
  const settings = {
    'remote.log.storage.url': join(folder, 'cold'),
    'remote.log.manager.task.interval.ms': '500',
    'log.retention.check.interval.ms': '500',
    'remote.log.snapshot.interval.ms': '1000',
    'transaction.state.log.num.partitions': '1',
    'log.initial.task.delay.ms': '0',
  }
  // A new cluster would have feature levels that the releases do not know.
  await (await BrokerProcess.launch(ottlaBuild(await oldBuild('d4b09c04', say)), { folder, settings })).stop()
  const broker = await BrokerProcess.launch(ottla(), { folder, settings })
  const run = async (command: string, input = '') => {
    const args = [
      ottlaFile(),
      ...command.split(' '),
      ...(command.startsWith('storage') ? [] : ['-b', broker.bootstrap]),
    ]
    const { code, stdout, stderr } = await runProgram(process.execPath, args, { input })
    assert.equal(code, 0, `${command}: ${stderr}`)
    return stdout.toString()
  }
  const reads = ['consume orders --from-beginning -e', 'groups describe billing', 'configs describe --topic orders']
  reads.push('users list', 'quotas list', `storage truncated ${join(folder, 'data')}`)
  reads.push('consume ledger --from-beginning -e --isolation read-committed')
  const read = async () => (await Promise.all(reads.map((command) => run(command)))).join('')
  const visit = async (revision: string, state: string, starts: boolean, prepare = () => {}) => {
    const before = await read()
    await broker.stop()
    prepare()
    const program = ottlaBuild(await oldBuild(revision, say))
    const old = await BrokerProcess.launch(program, { folder, settings, ports: [broker.port] }).catch(
      (error: Error) => error,
    )
    if (!(old instanceof Error)) await old.stop()
    assert.equal(!(old instanceof Error), starts, `${revision} with ${state}: ${old}`)
    await broker.start()
    if (reads.at(-1)!.includes('clicks'))
      await until('the tiered records are back', async () => (await read()) === before)
    else assert.equal(await read(), before)
    say(`${revision} ${starts ? 'starts' : 'declines'} with ${state}, and nothing is lost`)
  }
  try {
    await run('topics create orders --config retention.ms=-1')
    await run('produce orders', RECORDS)
    await run('consume orders --from-beginning --group billing --max 700')
    await run('topics create ledger --config cleanup.policy=compact')
    await withClient(broker.bootstrap, async (client) => {
      succeeded(await client.admin.topics.deleteRecords([{ topic: 'orders', partition: 0, offset: 300 }]))
      const producer = client.producer({ transactionalId: 'ledger' })
      for (const end of ['abort', 'commit'] as const) {
        await producer.begin()
        await producer.send('ledger', [{ key: end, value: end }])
        await producer[end]()
      }
      await producer.close()
    })
    const aside = `data/orders-0.${Date.now()}.${FIRST_OFFSET}.committed.truncated`
    copyFileSync(join(folder, `data/orders-0/${FIRST_OFFSET}.log`), join(folder, aside))
    await run('users set alice --generate')
    await run('quotas set --user alice producer_byte_rate=1048576')
    for (const revision of [...BEFORE_MARKER, ...WITH_MARKER]) await visit(revision, 'plain topics', true)

    await run('topics create clicks --config remote.storage.enable=true --config local.retention.ms=1000')
    await run('produce clicks', RECORDS)
    await until('the records are tiered', async () => !existsSync(join(folder, `data/clicks-0/${FIRST_OFFSET}.log`)))
    reads.push('consume clicks --from-beginning -e')
    assert.equal(await run(reads.at(-1)!), RECORDS)
    const properties = join(folder, 'data/meta.properties')
    const unmark = () => writeFileSync(properties, readFileSync(properties, 'utf8').replace('version=01', 'version=1'))
    for (const revision of WITH_MARKER) await visit(revision, 'a tiered topic', true)
    for (const revision of BEFORE_MARKER) {
      await visit(revision, 'a tiered topic', false)
      await visit(revision, 'a tiered topic and no marker', true, unmark)
    }
  } finally {
    await broker.dispose()
    rmSync(folder, { recursive: true, force: true })
  }
}
