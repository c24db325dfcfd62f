import { defineLogger } from '@ottla/platform'
import { expect, it } from 'vitest'
import { concatenation, Scene } from '../testing/scene.ts'
import { KafkaStreams } from './kafka-streams.ts'

function create(scene: Scene, options: object): KafkaStreams {
  const platform = scene.world.node('one').restart()
  const logger = defineLogger({
    isEnabled: (level) => level === 'warn',
    write: (_level, _fields, message) => void scene.warnings.push(message),
  })
  const common = { applicationId: 'app', bootstrapServers: 'broker:9092', disk: platform.disk }
  return new KafkaStreams(concatenation(), { ...common, connection: { platform, logger }, ...options })
}

it('waits for the brokers with the safe defaults, and says so', () =>
  Scene.run(async (scene) => {
    await scene.write('in', 'a')
    await scene.broker.stop()
    const starting = create(scene, { defaults: 'safe-v1' }).start()
    await scene.world.sleep(360_000)
    expect(scene.warnings.join()).toMatch(/broker/)
    await scene.broker.start()
    await starting
    await scene.expectRecords('out', ['a'])
  }))

it('can be closed while it waits for the brokers', () =>
  Scene.run(async (scene) => {
    await scene.broker.stop()
    const app = create(scene, { defaults: 'safe-v1' })
    const starting = app.start()
    await scene.world.sleep(10_000)
    await Promise.all([app.close(), starting])
    expect(app.state).toBe('stopped')
  }))

it('fails without the safe defaults if no broker can be reached', () =>
  Scene.run(async (scene) => {
    await scene.broker.stop()
    const app = create(scene, {})
    await expect(app.start()).rejects.toThrow(/broker:9092/)
    expect(app.state).toBe('failed')
  }))
