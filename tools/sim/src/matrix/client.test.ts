// @module-tag sim
import { listCases, type MatrixScene, type MatrixRow as Row, MATRIX_TOPIC as TOPIC } from '@ottla/broker/testing'
import { type ConsumerOptions, keyAsString, type Position } from '@ottla/client'
import { Kafka } from '@ottla/client/kafkajs'
import { CompactedTopicReader, gapOf, LostPositionError } from '@ottla/client/parts'
import { type Gap, type GapPolicy, gapKinds } from '@ottla/platform/gaps'
import { describe, expect, test } from 'vitest'

const GROUP_KNOWS_NO_TIME = "A group's offsets store neither a topic's ID nor a time, and their metadata is the user's."
const groupCells = {
  continues: { ids: 'abc' },
  moved: { ids: 'abc' },
  recreated: {
    running: { ids: 'abxyz', gap: 'TOPIC_RECREATED' },
    stopped: { ids: 'abxyz', because: GROUP_KNOWS_NO_TIME },
  },
  truncated: { ids: 'abc', gap: 'LOG_TRUNCATED' },
  overtaken: { ids: 'abd', gap: 'READER_OVERTAKEN' },
  tombstonesLost: { ids: 'abc', because: GROUP_KNOWS_NO_TIME },
  partitionsAdded: { ids: 'abc' },
  unknown: { ids: 'abxyz', because: 'The other cluster has no offsets of the group.' },
} as const

type Process = ReturnType<MatrixScene['startProcess']> & {
  scene: MatrixScene
  seen: { ids: string; position: Position | undefined }
  report(gap: Gap | undefined): GapPolicy
}
type Stop = () => Promise<void>

/** A reader whose process is a function. The result and the gaps are kept outside, as in a database. */
function inProcess(begin: (process: Process) => Stop | Promise<Stop>): Row['open'] {
  return (scene, policy) => {
    const seen = { ids: '', gaps: [] as string[], position: undefined as Position | undefined }
    let stop = async () => {}
    const report = (gap: Gap | undefined) => {
      seen.gaps.push(gap!.code)
      return gapKinds[gap!.code].isCertain ? policy : 'continue'
    }
    return {
      async start() {
        stop = await begin({ ...scene.startProcess(), scene, seen, report })
      },
      stop: () => stop(),
      readIds: () => seen.ids,
      listGaps: () => seen.gaps,
    }
  }
}

const rows: Record<string, Row> = {
  consumer: {
    policies: ['continue', 'stop'],
    cells: groupCells,
    open: inProcess(({ client, seen, report }) => {
      const onPositionLost: ConsumerOptions['onPositionLost'] = ({ verdict }) => {
        if (report(gapOf(verdict)) === 'stop') throw new LostPositionError(verdict)
      }
      const consumer = client.consumer({ groupId: 'app', topics: [TOPIC], autoOffsetReset: 'earliest', onPositionLost })
      const running = consumer.run({
        eachRecord: (record) => {
          seen.ids += keyAsString(record)
        },
      })
      running.catch((error) => expect(error).toBeInstanceOf(LostPositionError))
      return () => consumer.close()
    }),
  },

  'client.read': {
    policies: ['stop'],
    cells: {
      continues: { ids: 'abc' },
      moved: { ids: 'abc' },
      recreated: { ids: 'ab', gap: 'TOPIC_RECREATED' },
      truncated: { ids: 'ab', gap: 'LOG_TRUNCATED' },
      overtaken: { ids: 'ab', gap: 'READER_OVERTAKEN' },
      tombstonesLost: {
        ids: 'abc',
        because: 'It returns records, and does not know whether its caller keeps a table.',
      },
      partitionsAdded: 'It reads one partition.',
      unknown: { ids: 'ab', gap: 'TOPIC_RECREATED' },
    },
    open: inProcess(({ client, seen, report }) => {
      const stopping = new AbortController()
      const read = async () => {
        const { offset: from = 0, topicId } = seen.position ?? {}
        const reader = client.read({ topic: TOPIC, partition: 0, from, topicId, signal: stopping.signal })
        try {
          for await (const records of reader.batches()) {
            seen.ids += records.map(keyAsString).join('')
            seen.position = reader.position
          }
        } catch (error) {
          // The reader gives up after a long outage, and the application starts another one.
          if (error instanceof LostPositionError) report(gapOf(error.verdict))
          else await read()
        }
      }
      const reading = read()
      return () => {
        stopping.abort()
        return reading
      }
    }),
  },

  KafkaJS: {
    policies: ['continue'],
    cells: {
      ...groupCells,
      ...Object.fromEntries(
        Object.entries({ recreated: 'abxyz', truncated: 'abc', overtaken: 'abd' }).map(([kind, ids]) => [
          kind,
          { ids, because: 'KafkaJS resets the offset, and has no event for that.' },
        ]),
      ),
    },
    open: inProcess(async ({ platform, scene, seen }) => {
      const kafka = new Kafka({ brokers: [scene.bootstrapServers], logLevel: 0 }, platform)
      const consumer = kafka.consumer({ groupId: 'app', metadataMaxAge: 10_000 })
      await consumer.connect()
      await consumer.subscribe({ topics: [TOPIC], fromBeginning: true })
      await consumer.run({
        eachMessage: async ({ message }) => {
          seen.ids += message.key
        },
      })
      return () => consumer.disconnect()
    }),
  },

  CompactedTopicReader: {
    policies: ['continue', 'stop'],
    without: { stopped: 'It keeps its state in memory, and reads the whole topic at each start.' },
    cells: {
      ...groupCells,
      recreated: groupCells.recreated.running,
      truncated: { ids: 'abc', gap: 'LOG_TRUNCATED' },
      tombstonesLost: { ids: 'abc', gap: 'TOMBSTONES_LOST' },
    },
    open: inProcess(({ client, logger, seen, report }) => {
      const reader = new CompactedTopicReader(client, {
        topic: TOPIC,
        partitionCount: 1,
        followsNewPartitions: true,
        isolationLevel: 'read_committed',
        logger,
        onGap: report,
        apply: (record) => {
          seen.ids += keyAsString(record)
        },
      })
      return () => reader.close()
    }),
  },
}

describe.each(Object.entries(rows))('%s', (_, row) => {
  test.each(listCases(row))('$title', async ({ play, expected }) => expect(await play()).toEqual(expected))
})
