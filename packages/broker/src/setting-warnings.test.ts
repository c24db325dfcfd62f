import { EMPTY_IMAGE } from '@ottla/metadata'
import { errorNameOf } from '@ottla/protocol'
import { incrementalAlterConfigsApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { warnOfSettings } from './setting-warnings.ts'
import { ServedBroker } from './testing/served-broker.ts'

const BROKER = 4
const TOPIC = 2

it('warns about dynamic settings as it does about static ones, and again at the next start', async () => {
  const served = await ServedBroker.start('setting warnings')
  const { log } = served.world
  const told = (from = 0) =>
    log
      .lines()
      .slice(from)
      .filter(({ level, fields }) => level === 'warn' && 'settings' in fields)
      .map(({ message, fields }) => [message, fields.settings, fields.resources])
  const alter = async (resourceType: number, resourceName: string, settings: Record<string, string>) => {
    const configs = Object.entries(settings).map(([name, value]) => ({ name, configOperation: 0, value }))
    const from = log.lines().length
    const resources = [{ resourceType, resourceName, configs }]
    const { responses } = await served.send(incrementalAlterConfigsApi, { resources })
    expect(errorNameOf(responses[0]!.errorCode)).toBe('NONE')
    return told(from)
  }
  const noEffect = 'settings have no effect here'
  const unknown = 'unknown settings are ignored'
  await served.createTopic('t', 1, { 'compression.lz4.level': '5' })
  expect(told()).toEqual([[noEffect, ['compression.lz4.level'], ['topic t']]])
  expect(await alter(TOPIC, 't', { 'retention.ms': '1000000' })).toEqual([])
  expect(await alter(BROKER, '', { 'num.io.threads': '9', 'log.retention.ms': '5000000' })).toEqual([
    [noEffect, ['num.io.threads'], ['broker (all)']],
  ])
  expect(await alter(BROKER, '1', { 'num.partition': '3' })).toEqual([
    [unknown, ['num.partition (nearest known: num.partitions)'], ['broker 1']],
  ])
  // Unchanged settings are not reported again.
  expect(await alter(TOPIC, 't', { 'compression.lz4.level': '5', 'retention.ms': '2000000' })).toEqual([])
  const from = log.lines().length
  await served.world.run(async () => {
    await served.simulated.stop()
    await served.simulated.start()
  })
  expect(told(from).map(([message, , resources]) => [message, resources])).toEqual([
    [noEffect, ['broker (all)', 'topic t']],
    [unknown, ['broker 1']],
  ])
})

it('logs one line for many topics', () => {
  const lines: object[] = []
  const logger = { warn: (fields: object) => lines.push(fields) } as never
  const names = Array.from({ length: 12 }, (_, index) => `2:t${index}`)
  const configs = new Map(names.map((name) => [name, new Map([['compression.lz4.level', '5']])]))
  warnOfSettings(logger, { ...EMPTY_IMAGE, configs }, EMPTY_IMAGE, configs.keys())
  expect(lines).toMatchObject([{ settings: ['compression.lz4.level'], more: 2 }])
})

it('warns if a stored value hides a setting of the file', async () => {
  const served = await ServedBroker.start('hidden settings', { 'min.insync.replicas': '2' })
  const hidden = () =>
    served.world.log.lines().flatMap(({ level, fields }) => (level === 'warn' && fields.hidden) || [])
  expect(hidden()).toEqual([])
  const configs = [{ name: 'min.insync.replicas', configOperation: 0, value: '1' }]
  await served.send(incrementalAlterConfigsApi, { resources: [{ resourceType: BROKER, resourceName: '', configs }] })
  expect(hidden()).toEqual([{ inFile: 'min.insync.replicas=2', stored: 'min.insync.replicas=1' }])
})
