// @module-tag sim
import { connect, headersAsStrings, type Producer, recoveryOf, string, topic, valueAsString } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { describe, expect, it } from 'vitest'
import { play, readAll } from './stage.ts'

const serializing = (serialize: () => Promise<string>) => topic('b', { value: { ...string(), serialize } })
const broken = () => {
  throw new Error('no schema')
}

describe('a transaction', () => {
  it.each<[string, (producer: Producer) => Promise<unknown>]>([
    ['a record that is too large', (producer) => producer.send('b', { value: 'x'.repeat(2_000_000) })],
    ['an invalid topic name', (producer) => producer.send('no such name', { value: 'x' })],
    ['a missing partition', (producer) => producer.send('b', { value: 'x', partition: 9 })],
    ['a serializer that throws', (producer) => producer.send(serializing(broken), { value: 'x' })],
    [
      'a serializer that rejects',
      (producer) =>
        producer.send(
          serializing(async () => broken()),
          { value: 'x' },
        ),
    ],
    ['an invalid header', (producer) => producer.send('b', { value: 'x', headers: { n: 1 as never } })],
    ['a missing topic argument', (producer) => producer.send({ value: 'x' } as never, [])],
    ['an aborted send', (producer) => producer.send('c', { value: 'x' }, { signal: AbortSignal.abort() })],
    ['a failed sendInBatches', (producer) => producer.sendInBatches('b', [{ value: 'x', partition: 9 }])],
    [
      'offsets of a consumer outside its group',
      (producer) =>
        producer.sendOffsets([], {
          get groupMember() {
            return broken()
          },
        }),
    ],
  ])('cannot commit after %s, but the next transaction can', (_name, fail) =>
    play(async ({ world }, client) => {
      const producer = client.producer({ transactionalId: 'billing' })
      await producer.begin()
      await producer.send('a', { value: 'debit' })
      const failing = Promise.allSettled([fail(producer)])
      await expect(producer.commit()).rejects.toMatchObject({ kind: 'transaction-aborted', cause: expect.anything() })
      expect(await failing).toMatchObject([{ status: 'rejected' }])
      await producer.abort()
      await producer.transaction((transaction) => transaction.send('a', { value: 'next' }))
      await world.sleep(1_000)
      expect((await readAll(client, 'a', 'read-committed')).map(valueAsString)).toEqual(['next'])
    }),
  )

  it('cannot commit after a record has expired unsent', () =>
    play(async ({ broker }, client) => {
      const producer = client.producer({
        transactionalId: 'billing',
        requestTimeoutMs: 1_000,
        deliveryTimeoutMs: 2_000,
      })
      await producer.begin()
      await producer.send('a', { value: 'debit' })
      await broker.stop()
      await expect(producer.send('a', { value: 'credit' }, { isSkippable: true })).rejects.toThrow('not acknowledged')
      await broker.start()
      // A repeated send could be a duplicate (KAFKA-19176).
      await expect(producer.send('a', { value: 'credit' })).rejects.toMatchObject({ recovery: 'abortable' })
      await expect(producer.commit()).rejects.toMatchObject({ kind: 'transaction-aborted' })
    }))

  it('commits without a skippable record that the client has rejected', () =>
    play(async ({ world }, client) => {
      await client.producer({ transactionalId: 'billing', maxRequestSize: 500 }).transaction(async ({ send }) => {
        await send('a', { value: 'kept' })
        await expect(send('a', { value: 'x'.repeat(600) }, { isSkippable: true })).rejects.toThrow('max.request.size')
      })
      await world.sleep(1_000)
      expect((await readAll(client, 'a', 'read-committed')).map(valueAsString)).toEqual(['kept'])
    }))
})

describe('a send', () => {
  it('fails immediately with the cause when authentication is rejected', () =>
    play(async (stage) => {
      let isRevoked = false
      const authenticate = async () => {
        if (isRevoked) throw new KafkaError('SASL_AUTHENTICATION_FAILED', 'invalid credentials')
      }
      const producer = stage.client({ authenticate }).producer()
      await producer.send('a', { value: '1' })
      isRevoked = true
      await stage.broker.stop()
      await stage.broker.start()
      const startMs = stage.world.nowMs
      await expect(producer.send('a', { value: '2' })).rejects.toMatchObject({
        errorName: 'SASL_AUTHENTICATION_FAILED',
      })
      expect(stage.world.nowMs - startMs).toBeLessThan(5_000)
      isRevoked = false
      expect(await producer.send('a', { value: '3' })).toMatchObject({ offset: 1 })
    }))

  it('names the unreachable broker when it times out, and logs the outage', () =>
    play(async (stage, client) => {
      const producer = client.producer({ requestTimeoutMs: 1_000, deliveryTimeoutMs: 5_000 })
      await producer.send('a', { value: '1' })
      stage.broker.kill()
      await stage.world.sleep(100)
      const error = await producer.send('a', { value: '2' }).catch((error: Error) => error)
      expect(error).toMatchObject({
        message: expect.stringContaining('cannot connect to broker:9092'),
        cause: { kind: 'unreachable' },
      })
      expect(recoveryOf(error)).toBe('retriable')
      expect(stage.messages).toEqual(['cannot connect to a broker; retrying'])
    }))

  it('fails with the reason when a codec throws', () =>
    play(async (stage) => {
      const client = stage.client({ codecs: { compress: broken, decompress: broken } })
      const sending = client.producer({ compressionType: 'snappy' }).send('a', { value: 'x' })
      await expect(sending).rejects.toThrow('cannot compress records for a-0 with snappy: no schema')
    }))

  it('takes headers as a Map, and rejects a list of pairs', () =>
    play(async (_stage, client) => {
      const producer = client.producer()
      await producer.send('a', {
        value: 'é',
        headers: new Map([
          ['trace-id', 'ü7'],
          ['empty', null],
        ]),
      })
      await expect(producer.send('a', { value: '', headers: [['a', 'b']] as never })).rejects.toThrow('key of a header')
      const records = await readAll(client, 'a')
      expect(records.map((one) => [valueAsString(one), headersAsStrings(one)])).toEqual([
        ['é', { 'trace-id': 'ü7', empty: null }],
      ])
    }))
})

describe('connect', () => {
  it('waits for a broker that is starting', () =>
    play(async (stage) => {
      await stage.broker.stop()
      await expect(connect(stage.options)).rejects.toThrow('cannot connect')
      expect(stage.messages).toEqual([])
      await expect(connect({ ...stage.options, waitForBrokerMs: 2_000 })).rejects.toThrow(
        'no broker was ready within 2000 ms',
      )
      const connecting = connect({ ...stage.options, waitForBrokerMs: 30_000 })
      await stage.world.sleep(5_000)
      await stage.broker.start()
      expect((await connecting).metadata.brokers.size).toBe(1)
    }))
})
