// @ts-nocheck
import { bytes, string } from '@ottla/client'
import { expect, test } from 'vitest'
import { StreamsBuilder } from '../../index.ts'
import { Scene } from '../../testing/scene.ts'

test.each(['none', 'lz4'])(
  'bytes that a processor keeps survive later responses (compression: %s)',
  (compressionType) =>
    Scene.run(async (scene) => {
      const [sent, kept] = [[], []]
      const builder = new StreamsBuilder()
      builder.stream('in', { key: bytes(), value: bytes() }).foreach((value) => void kept.push(value))
      await scene.start('one', builder.build())
      const producer = scene.client.producer({ compressionType })
      for (let round = 0; round < 4; round++) {
        sent.push(scene.world.random.bytes(100_000))
        await producer.send('in', { value: sent.at(-1) })
        await scene.until(() => kept.length === sent.length)
      }
      expect(kept.map((value, index) => Buffer.compare(value, sent[index]))).toEqual([0, 0, 0, 0])
    }),
)

test('a serde reads records in place, and can leave some to deserialize or to the exception handler', () =>
  Scene.run(async (scene) => {
    const deserializeAt = (batch, start, end) => {
      const text = Buffer.from(batch).toString('utf8', start, end)
      if (text === 'bad') throw new Error('unreadable')
      return text === 'rare' ? undefined : `<${text}>`
    }
    const serde = { ...string(), deserializeAt }
    const builder = new StreamsBuilder()
    builder
      .stream('in', { key: serde, value: serde, tombstones: 'keep' })
      .mapValues((value, key) => `${key} ${value}`)
      .to('out', { value: string() })
    await scene.write('in', 'café', 'rare', 'bad', '', null)
    await scene.start('one', builder.build(), {
      deadLetterTopic: 'dead',
      deserializationExceptionHandler: () => 'continue',
    })
    await scene.expectRecords('out', ['<k> <café>', '<k> rare', '<k> <>', '<k> null'])
    await scene.expectRecords('dead', ['bad'])
  }))
