import { KafkaError } from '@ottla/protocol'
import { expect, it } from 'vitest'
import { adaptPino } from './client-logger.ts'

it('gives pino the message, stack and cause of an error, without its other properties', () => {
  const lines: string[] = []
  const write = (fields: object) => void lines.push(JSON.stringify(fields))
  const plain = { error: write, warn: write, info: write, debug: write }
  expect(adaptPino(plain)).toBe(plain)
  const cause = new KafkaError('NOT_ENOUGH_REPLICAS')
  const error = Object.assign(new Error('https://shop:secret@registry answered 503', { cause }), { token: 'secret' })
  adaptPino({ ...plain, [Symbol.for('pino.serializers')]: {} }).warn({ topic: 'orders', error }, 'could not send')
  expect(lines[0]).not.toContain('secret')
  expect(JSON.parse(lines[0]!)).toMatchObject({
    topic: 'orders',
    error: {
      message: expect.stringContaining('answered 503'),
      stack: expect.stringContaining('client-logger.test.ts'),
      cause: { errorName: 'NOT_ENOUGH_REPLICAS', message: cause.message },
    },
  })
})
