// @module-tag sim
import { listCases, type MatrixRow as Row, MATRIX_TOPIC as TOPIC } from '@ottla/broker/testing'
import { string } from '@ottla/client'
import { SqlService, SqlSettings } from '@ottla/sql/server'
import { KafkaStreams, StreamsBuilder } from '@ottla/streams'
import { describe, expect, test } from 'vitest'

const cells = {
  continues: { ids: 'abc' },
  moved: { ids: 'abc' },
  recreated: { ids: 'abxyz', gap: 'TOPIC_RECREATED' },
  truncated: { ids: 'abc', gap: 'LOG_TRUNCATED' },
  overtaken: { ids: 'abd', gap: 'READER_OVERTAKEN' },
  tombstonesLost: { ids: 'abc', gap: 'TOMBSTONES_LOST' },
  partitionsAdded: { ids: 'abc' },
  unknown:
    'The other cluster has neither its offsets nor its internal topics, so it starts there as a new application.',
} as const

const SAFE = { defaults: 'safe-v1' } as const

function openStreams(isStateful: boolean, safe?: typeof SAFE): Row['open'] {
  return async (scene, taskOnGap) => {
    const builder = new StreamsBuilder({ defaults: { key: string(), value: string() } })
    const orders = builder.stream(TOPIC)
    const results = isStateful
      ? orders
          .groupByKey()
          .reduce((_, value) => value)
          .toStream()
      : orders
    results.to('out')
    await scene.admin.admin.createTopic({ name: 'out', partitions: 1 })
    const gaps: string[] = []
    let app: KafkaStreams
    return {
      async start() {
        const { client, platform } = scene.startProcess()
        const options = {
          client,
          disk: platform.disk,
          commitIntervalMs: 1000,
          statestoreCacheMaxBytes: 0,
          pollMs: 1000,
        }
        const onGap = ({ code }: { code: string }) => void gaps.push(code)
        app = new KafkaStreams(builder.build(), { ...options, applicationId: 'app', onGap, ...(safe ?? { taskOnGap }) })
        await app.start()
      },
      stop: () => app.close(),
      readIds: () => scene.readKeys('out'),
      listGaps: () => gaps,
    }
  }
}

function openSql(safe?: typeof SAFE): Row['open'] {
  return (scene, policy) => {
    let service: SqlService | undefined
    const given = {
      'commit.interval.ms': '1000',
      ...(safe ?? { 'auto.offset.reset': 'earliest', 'task.on.gap': policy }),
    }
    return {
      async start() {
        const { client, logger, platform } = scene.startProcess()
        const isFirst = service === undefined
        const settings = SqlSettings.parse(Object.entries(given))
        service = await SqlService.start({ client, logger, settings, disk: platform.disk })
        const text = `CREATE STREAM s (k STRING KEY, id STRING) WITH (KAFKA_TOPIC='${TOPIC}', VALUE_FORMAT='JSON');
            CREATE STREAM r WITH (KAFKA_TOPIC='out') AS SELECT * FROM s;`
        if (isFirst) await service.runStatements({ text }, service.ownCaller)
      },
      stop: () => service!.stop(),
      readIds: () => scene.readKeys('out'),
      listGaps: async () => (await service!.listGaps(service!.ownCaller)).map(({ code }) => code),
    }
  }
}

const rows: Record<string, Row> = {
  'Streams with state': {
    policies: ['continue', 'stop'],
    open: openStreams(true),
    cells: { ...cells, partitionsAdded: 'It fails with any policy, because its changelog has too few partitions.' },
  },
  'Streams without state': {
    policies: ['continue', 'stop'],
    open: openStreams(false),
    cells: {
      ...cells,
      recreated: {
        running: cells.recreated,
        stopped: { ids: 'abxyz', because: 'It stores only offsets, which are deleted with their topic.' },
      },
    },
  },
  SQL: {
    policies: ['continue', 'stop'],
    cells,
    open: openSql(),
  },
}
rows['Streams with state and safe-v1'] = {
  ...rows['Streams with state']!,
  policies: ['stop'],
  open: openStreams(true, SAFE),
}
rows['SQL with safe-v1'] = { cells, policies: ['stop'], open: openSql(SAFE) }

describe.each(Object.entries(rows))('%s', (_, row) => {
  test.each(listCases(row))('$title', async ({ play, expected }) => expect(await play()).toEqual(expected))
})
