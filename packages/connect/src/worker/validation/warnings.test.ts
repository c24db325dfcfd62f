import { World } from '@ottla/platform/simulated'
import { expect, test, vi } from 'vitest'
import { z } from 'zod'
import { originalSetting } from '../../config/original-settings.ts'
import { defineSource } from '../../define/define.ts'
import { clusterSettings, simulateConnect, textConverters } from '../../testing/simulated-connect.ts'
import { startWorker } from '../start-worker.ts'
import { type WorkerParts, workerBase } from '../worker-parts.ts'
import { validateConnector } from './validation.ts'

const { noEffect, renamed } = originalSetting
const source = defineSource({
  name: 'example.Shop',
  version: '1',
  settings: {
    'topic.prefix': z.string().describe('The topic.'),
    mode: z.string().default('safe').describe('How to read.'),
    password: z.string().optional().meta({ description: 'The password.', isSecret: true }),
  },
  original: {
    name: 'Shop 2',
    settings: { 'server.name': renamed('topic.prefix'), threads: noEffect('There are none.') },
  },
  warnings: ({ mode, password }, { pipeline }) => {
    if (mode === 'broken') throw new Error(`cannot log in with ${password}`)
    if (mode !== 'lossy') return []
    return [{ setting: 'mode', gap: { code: 'ROWS_MAYBE_SKIPPED', subject: pipeline.value.className } }]
  },
  start: (settings) => {
    const records = [{ topic: settings['topic.prefix'], value: 'row' }]
    return { poll: async () => records.splice(0) }
  },
})
const base = { name: 'shop', 'connector.class': 'Shop', 'topic.prefix': 'shop' }

function validate(settings: Record<string, string>) {
  const parts = workerBase({ properties: textConverters, plugins: [source] }, new World(1).node('worker').platform)
  return validateConnector(parts as WorkerParts, { ...base, ...settings })
}

const hide = { transforms: 'hide', 'transforms.hide.type': 'ReplaceField$Value' }

test.each<[Record<string, string>, string]>([
  [{ mdoe: 'x', 'topic.prefx': '' }, 'mdoe is not a known setting of Shop.'],
  [{ 'errors.tolerence': 'all' }, 'Did you mean errors.tolerance?'],
  [{ threads: '4' }, 'threads has no effect. There are none.'],
  [{ 'server.name': 'other' }, 'server.name has no effect, because topic.prefix is set.'],
  [{ topics: 'a' }, 'topics has no effect in a source.'],
  [{ ...hide, 'transforms.hide.exlude': 'a' }, 'of ReplaceField$Value. Did you mean transforms.hide.exclude?'],
  [{ ...hide, 'transforms.hide.blacklist': 'a' }, 'Rename it to transforms.hide.exclude.'],
  [{ 'transforms.hide.type': 'Cast$Value' }, 'because transforms does not list hide.'],
  [{ predicates: 'p', 'predicates.p.type': 'RecordIsTombstone', 'predicates.p.name': 'a' }, 'of RecordIsTombstone.'],
  [{ 'key.converter': 'JsonConverter', 'key.converter.schema.enable': 'false' }, 'mean key.converter.schemas.enable?'],
  [{ 'key.converter.schemas.enable': 'false', 'value.converter.exact.values': 'true' }, 'Set key.converter too.'],
  [{ 'producer.override.linger.mss': '5' }, 'Did you mean producer.override.linger.ms?'],
  [{ 'producer.linger.ms': '5', 'producer.override.acks': 'all' }, 'Did you mean producer.override.linger.ms?'],
  [{ mode: 'broken', password: 'hunter2' }, 'could not finish its checks: cannot log in with ['],
])('warns of %j', async (settings, message) => {
  expect(await validate(settings)).toMatchObject({
    error_count: 0,
    warnings: [{ message: expect.stringContaining(message) }],
  })
})

test('a gap is a warning, and an error for a user who stops at gaps and has not accepted it', async () => {
  const code = 'ROWS_MAYBE_SKIPPED'
  const subject = 'org.apache.kafka.connect.storage.StringConverter'
  const warned = { error_count: 0, warnings: [{ setting: 'mode', code, subject }] }
  const stopping = { mode: 'lossy', 'task.on.gap': 'stop' }
  expect(await validate({ mode: 'lossy' })).toMatchObject(warned)
  for (const accepted of [code, `${code}:${subject}`])
    expect(await validate({ ...stopping, 'validation.accepted.gaps': accepted })).toMatchObject(warned)
  expect(await validate({ ...stopping, 'validation.accepted.gaps': `${code}:other` })).toMatchObject({
    error_count: 1,
    warnings: [],
  })
})

test('bounds the warnings of a config with very many unknown settings', async () => {
  const many = Object.fromEntries(Array.from({ length: 5_000 }, (_, index) => [`${index}${'x'.repeat(300)}`, '1']))
  expect(JSON.stringify((await validate(many)).warnings).length).toBeLessThan(60_000)
})

test('runs a connector under its older names, and shows the warnings on every worker', { tags: 'slow' }, () =>
  simulateConnect(async ({ start, eventually, values }) => {
    const first = await start('a', [source], clusterSettings('g'))
    await first.herder.putConnector('shop', { 'connector.class': 'Shop', 'server.name': 'old', mode: 'lossy' })
    for (const { herder } of [first, await start('b', [source], clusterSettings('g'))])
      await eventually(() =>
        expect(herder.status('shop')?.connector).toMatchObject({
          state: 'RUNNING',
          trace: expect.stringMatching(/^Warning: server.name is an older name.*\nWarning: .*IDs are used again/),
        }),
      )
    await eventually(async () => expect(await values('old')).toContain('row'))
  }),
)

test('a worker warns when it joins a group with a connector that it cannot run', { tags: 'slow' }, () =>
  simulateConnect(async ({ world, start }) => {
    await (await start('a', [source], clusterSettings('g'))).herder.putConnector('shop', base)
    const warn = vi.fn()
    const { platform } = world.node('b')
    const logger = { ...platform.logger, warn, child: () => logger }
    const properties = { 'bootstrap.servers': 'broker:9092', ...textConverters, ...clusterSettings('g') }
    await startWorker({ plugins: [], platform: { ...platform, logger }, rest: false, properties })
    expect(warn).toHaveBeenCalledWith(
      expect.objectContaining({ connector: 'shop', classes: ['Shop'] }),
      expect.stringContaining('a group of their own'),
    )
  }),
)
