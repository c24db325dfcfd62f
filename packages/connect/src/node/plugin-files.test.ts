import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startDiskBroker } from '@ottla/broker/testing'
import { connect } from '@ottla/client'
import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { defaultPlatform } from '../define/context.ts'
import { defineSink } from '../define/define.ts'
import { smallBroker, textConverters } from '../testing/simulated-connect.ts'
import { startWorker } from '../worker/start-worker.ts'
import { workerBase } from '../worker/worker-parts.ts'
import { PluginFiles } from './plugin-files.ts'

const TRANSFORM = `import { defineTransform } from '@ottla/connect'
import { suffix } from './suffix.ts'
export default defineTransform({ name: 'Suffix', settings: {}, start: () => ({ transform: ({ value }) => ({ value: value + suffix }) }) })`
const PATIENCE = { timeout: 30_000 }

test('runs an edit of an imported file, and keeps the old code if a file does not load', {
  timeout: 120_000,
}, async () => {
  const folder = temporaryDirectory(onTestFinished)
  const edit = (text: string) => writeFileSync(join(folder, 'suffix.ts'), text)
  writeFileSync(join(folder, 'transform.ts'), TRANSFORM)
  edit("export const suffix: string = '1'")
  const { bootstrap, stop } = await startDiskBroker({ settings: smallBroker })
  onTestFinished(stop)
  const [seen, error] = [[] as unknown[], vi.fn()]
  const start = vi.fn(() => ({
    put: (records: readonly { value: unknown }[]) => void seen.push(...records.map(({ value }) => value)),
  }))
  const pluginFiles = new PluginFiles({ paths: [folder], logger: { ...defaultPlatform().logger, error } })
  await using client = await connect({ bootstrapServers: bootstrap })
  await using worker = await startWorker({
    plugins: [defineSink({ name: 'Sink', settings: {}, start }), ...(await pluginFiles.load())],
    pluginFiles,
    rest: false,
    properties: { 'bootstrap.servers': bootstrap, 'plugin.watch': 'true', ...textConverters },
  })
  const send = async (value: string, expected: string) => {
    await client.produce('in', [{ value }])
    await expect.poll(() => seen, PATIENCE).toContain(expected)
  }
  await client.admin.createTopic({ name: 'in', partitions: 1 })
  await worker.herder.putConnector('s', {
    'connector.class': 'Sink',
    topics: 'in',
    transforms: 't',
    'transforms.t.type': 'Suffix',
  })
  await send('a', 'a1')

  edit('export const suffix = (')
  await expect.poll(() => error.mock.calls.at(-1)?.[0].reason, PATIENCE).toContain('suffix.ts')
  await send('b', 'b1')
  expect(start).toHaveBeenCalledTimes(1)

  edit("export const suffix = '2'")
  await expect.poll(() => start.mock.calls.length, PATIENCE).toBe(2)
  await send('c', 'c2')
})

test('the error for a missing plug-in names the file that did not load', { timeout: 120_000 }, async () => {
  const folder = temporaryDirectory(onTestFinished)
  writeFileSync(join(folder, 'search.ts'), 'export default (')
  const pluginFiles = new PluginFiles({ paths: [folder] })
  const properties = { 'bootstrap.servers': 'broker:9092', ...textConverters }
  const { plugins } = workerBase({ plugins: await pluginFiles.load(), pluginFiles, properties }, defaultPlatform())
  expect(() => plugins.connectorOf({ 'connector.class': 'SearchSink' })).toThrow(/could not load .*search\.ts/)
})
