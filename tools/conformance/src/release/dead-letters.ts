import { type Client, connect } from '@ottla/client'
import { readLines, Tally } from '../operating/recorded-lines.ts'
import { differenceOf, startSecured } from '../security/secured-broker.ts'
import { configure, type Settings } from './settings.ts'

interface Recorded {
  readonly partition: number
  readonly key: string | null
  readonly value: string | null
  readonly headers: readonly [string, string][]
}

interface Line {
  readonly case: string
  readonly group: string
  readonly groupSettings: Settings
  readonly deadLetterTopicSettings: Settings | null
  readonly source: readonly [Recorded]
  readonly acknowledge: 'REJECT' | 'RELEASE' | 'none'
  readonly deliveryCounts: readonly number[]
  readonly deadLetters?: readonly Recorded[]
}

/**
 * Replays the cases in which Kafka 4.4 wrote a dead letter. Cases in which Kafka lost it are skipped, because Ottla
 * must not copy that fault.
 */
export async function replayDeadLetters(file: string): Promise<boolean> {
  const tally = new Tally()
  const disk = await startSecured({
    'errors.deadletterqueue.auto.create.topics.enable': 'true',
    'group.share.min.record.lock.duration.ms': '1000',
    'share.coordinator.state.topic.num.partitions': '1',
  })
  try {
    await using client = await connect({ bootstrapServers: disk.bootstrap })
    for (const line of readLines<Line>(file)) {
      const [letter] = line.deadLetters ?? []
      if (letter === undefined) process.stdout.write(`not run: ${line.case}\n`)
      else
        tally.add(
          line.case,
          differenceOf(await play(client, line), [letter.partition, letter.key, letter.value, letter.headers]),
        )
    }
  } finally {
    await disk.stop()
  }
  return tally.finish()
}

async function play(client: Client, line: Line): Promise<unknown> {
  const { group: name, groupSettings, deadLetterTopicSettings: configs, acknowledge } = line
  const [{ partition, key, value, headers }] = line.source
  const topic = groupSettings['errors.deadletterqueue.topic.name']!
  await client.admin.createTopic({ name, partitions: partition + 1 })
  if (configs !== null) await client.admin.createTopic({ name: topic, partitions: 2, configs })
  await configure(client, { type: 'group', name }, { ...groupSettings, 'share.auto.offset.reset': 'earliest' })
  await client.produce(name, [{ partition, key, value, headers: headers.map(([key, value]) => ({ key, value })) }])
  for (const _ of line.deliveryCounts) {
    // A worker that closes without acknowledging loses its lock, as one whose lock expires does.
    const worker = client.shareConsumer({ groupId: name, topics: [name], shareAcknowledgementMode: 'explicit' })
    const [record] = await worker.poll({ timeoutMs: 60_000 })
    if (acknowledge !== 'none') record![acknowledge === 'REJECT' ? 'reject' : 'release']()
    await worker.close()
  }
  await client.topic(topic)
  const text = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString()
  for await (const letter of client.read({
    topic,
    partition: partition % 2,
    from: 'earliest',
    signal: AbortSignal.timeout(60_000),
  })) {
    // Ottla also copies the record's own headers.
    const own = letter.headers.filter(({ key }) => key.startsWith('__dlq.'))
    return [letter.partition, text(letter.key), text(letter.value), own.map(({ key, value }) => [key, text(value)])]
  }
  return 'no dead letter'
}
