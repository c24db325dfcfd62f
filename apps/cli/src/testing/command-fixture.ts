import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type DiskBrokerOptions, startDiskBroker } from '@ottla/broker/testing'
import { connect, type RecordToProduce, succeeded } from '@ottla/client'
import { loadYaml } from '../output/lazy-yaml.ts'
import { runOttla } from './run-ottla.ts'

/**
 * Starts a broker, a client and a temporary directory for command tests. `ottla` runs a command against that broker.
 */
export async function startCommandFixture(
  settings: Readonly<Record<string, string>> = {},
  options: Pick<DiskBrokerOptions, 'logger'> = {},
) {
  await loadYaml()
  const folder = mkdtempSync(join(tmpdir(), 'ottla-commands-'))
  const broker = await startDiskBroker({
    ...options,
    settings: { 'group.initial.rebalance.delay.ms': '0', ...settings },
  })
  const client = await connect({ bootstrapServers: broker.bootstrap })
  return {
    client,
    folder,
    bootstrap: broker.bootstrap,
    ottla: (...args: string[]) => runOttla(...args, '-b', broker.bootstrap),
    file(name: string, content: string | Uint8Array): string {
      writeFileSync(join(folder, name), content)
      return join(folder, name)
    },
    async topic(name: string, partitions: number, records: readonly RecordToProduce[] = []): Promise<void> {
      succeeded(await client.admin.topics.create([{ name, partitions }]))
      if (records.length > 0) await client.produce(name, records)
    },
    /** Returns the record fields that a copy must preserve, by partition and in order. */
    async contents(topic: string) {
      const hex = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString('hex')
      const found = []
      for (const { partition } of (await client.topic(topic, { fresh: true })).partitions) {
        for await (const { key, value, headers, timestampMs } of client.read({
          topic,
          partition,
          from: 'earliest',
          until: 'end',
        })) {
          found.push({
            partition,
            timestampMs,
            key: hex(key),
            value: hex(value),
            headers: headers.map((one) => [one.key, hex(one.value)]),
          })
        }
      }
      return found
    },
    async stop(): Promise<void> {
      await client.close()
      await broker.stop()
      rmSync(folder, { recursive: true })
    },
  }
}

export type CommandFixture = Awaited<ReturnType<typeof startCommandFixture>>

const everyByte = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte))

/** Records for three partitions, with content that text formats tend to corrupt. */
export const awkwardRecords: readonly RecordToProduce[] = [
  { key: everyByte, value: everyByte, headers: [{ key: 'bytes', value: everyByte }] },
  { key: '', value: '', headers: [{ key: '', value: '' }] },
  {
    key: null,
    value: null,
    headers: [
      { key: 'twice', value: null },
      { key: 'twice', value: 'null' },
    ],
  },
  { key: 'null', value: '\ufeffa,"b"\r\n\u2028\0 😀\ufffd\\', headers: [{ key: '\ufeffé"\n', value: '\n' }] },
  { key: '=1+1', value: '{ "id": 12345678901234567890, "price": 1.0 }' },
  { key: "'@x", value: Buffer.from([0xed, 0xa0, 0x80]) },
  { key: ' ', value: '-5' },
].map((record, index) => ({ ...record, partition: index % 3, timestampMs: [0, 1_700_000_000_123, -1][index] ?? index }))
