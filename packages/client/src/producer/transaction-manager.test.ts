import { World } from '@ottla/platform/simulated'
import { describe, expect, it } from 'vitest'
import { Client } from '../client.ts'
import { recoveryOf } from '../errors.ts'
import { ModelBroker, versionsOfKafka21 } from '../testing/model-broker.ts'
import type { Producer } from './producer.ts'

async function play<T>(
  body: (broker: ModelBroker, producer: Producer, client: Client) => Promise<T>,
  options: Partial<ConstructorParameters<typeof ModelBroker>[0]> = {},
): Promise<T> {
  const world = new World(1)
  const broker = new ModelBroker({ topic: 'orders', partitionCount: 2, ...options })
  const { platform } = world.node('client')
  return world.run(async () => {
    const bootstrapServers = await broker.listen(world.node('broker').platform.network, 'broker')
    const client = new Client({ bootstrapServers, platform })
    const result = await body(
      broker,
      client.producer({ transactionalId: 'billing', lingerMs: 0, maxBlockMs: 5_000 }),
      client,
    )
    await client.close()
    return result
  })
}

/** Lets the simulated event loop run for one iteration. */
const pause = () => new Promise((resolve) => setImmediate(resolve))

describe('a transaction', () => {
  it('adds each partition once, then the offsets, and commits', () =>
    play(async (broker, producer) => {
      await producer.transaction(async (transaction) => {
        await transaction.send('orders', { value: 'a', partition: 0 })
        await transaction.send('orders', { value: 'b', partition: 0 })
        await transaction.sendOffsets([{ topic: 'orders', partition: 0, offset: 5 }], 'readers')
      })
      expect(broker.requests).toEqual([
        ...['FindCoordinator', 'InitProducerId', 'AddPartitionsToTxn', 'Produce', 'Produce'],
        ...['AddOffsetsToTxn', 'FindCoordinator', 'TxnOffsetCommit', 'EndTxn'],
      ])
    }))

  it('finishes a commit that was called before close', () =>
    play(async (broker, producer) => {
      await producer.begin()
      await Promise.all([producer.send('orders', { value: 'a', partition: 0 }), producer.commit(), producer.close()])
      expect(broker.logs[0]).toEqual(['a'])
      expect(broker.requests.filter((name) => name === 'EndTxn')).toHaveLength(1)
    }))

  it('works with Kafka 2.1, which does not check group members', () =>
    play(
      async (broker, producer) => {
        const group = { groupId: 'readers', memberId: 'm', generationId: 3 }
        for (const value of ['a', 'b']) {
          await producer.transaction(async (transaction) => {
            await transaction.send('orders', { key: value, value })
            await transaction.sendOffsets([{ topic: 'orders', partition: 0, offset: 5 }], group)
          })
        }
        expect(broker.logs.flat().sort()).toEqual(['a', 'b'])
      },
      { versions: versionsOfKafka21 },
    ))

  it('sends no EndTxn if nothing was sent', () =>
    play(async (broker, producer) => {
      expect(await producer.transaction(async () => 'nothing')).toBe('nothing')
      expect(broker.requests).not.toContain('EndTxn')
    }))

  it('is aborted if its callback throws, and rethrows the error', () =>
    play(async (broker, producer) => {
      const filled = producer.transaction(async (transaction) => {
        await transaction.send('orders', { value: 'a' })
        throw new Error('no such customer')
      })
      await expect(filled).rejects.toThrow('no such customer')
      expect(broker.requests.at(-1)).toBe('EndTxn')
      await producer.transaction((transaction) => transaction.send('orders', { value: 'b' }))
    }))

  it('cannot commit after an unawaited send has failed, but the next transaction can', () =>
    play(async (broker, producer) => {
      broker.fault = ({ values }) => (values.includes('bad') ? 'INVALID_RECORD' : undefined)
      const filled = producer.transaction(async (transaction) => {
        transaction.send('orders', { value: 'bad' }).catch(() => undefined)
      })
      await expect(filled).rejects.toMatchObject({ kind: 'transaction-aborted', recovery: 'abortable' })
      // A batch may still be in flight, and the new epoch keeps it out of the next transaction.
      expect(broker.requests.slice(-2)).toEqual(['EndTxn', 'InitProducerId'])
      await producer.transaction((transaction) => transaction.send('orders', { value: 'good' }))
      expect(broker.logs.flat()).toEqual(['good'])
    }))

  it('is aborted without retrying failed batches, and keeps them out of the next transaction', () =>
    play(async (broker, producer) => {
      broker.fault = () => 'lose-answer'
      await producer.begin()
      const outcome = producer.send('orders', { value: 'a', partition: 0 }).catch((error: unknown) => recoveryOf(error))
      while (broker.arrived.length === 0) await producer.flush({ signal: AbortSignal.abort() }).catch(() => pause())
      await producer.abort()
      expect(await outcome).not.toBe('fatal')
      expect(broker.arrived.length).toBeLessThanOrEqual(2)
      expect(broker.requests.slice(-2)).toEqual(['EndTxn', 'InitProducerId'])
    }))

  it('fails permanently when another producer fences it', () =>
    play(async (broker, producer) => {
      broker.rejection = (name) => (name === 'EndTxn' ? 'PRODUCER_FENCED' : undefined)
      const error = await producer
        .transaction((transaction) => transaction.send('orders', { value: 'a' }))
        .catch((reason: unknown) => reason)
      expect(error).toMatchObject({ kind: 'fenced', message: expect.stringContaining('billing has taken over') })
      expect(recoveryOf(error)).toBe('fatal')
      await expect(producer.begin()).rejects.toBe(error)
    }))

  it('explains calls that are made in the wrong order', () =>
    play(async (_broker, producer) => {
      await expect(producer.send('orders', { value: 'a' })).rejects.toThrow('call begin() first')
      await producer.begin()
      await expect(producer.begin()).rejects.toThrow('a producer has one at a time')
      await producer.abort()
      await expect(producer.commit()).rejects.toThrow('cannot commit: no transaction has begun')
    }))
})

it('does not ask for another abort if the abort is rejected (KAFKA-19250)', () =>
  play(async (broker, producer) => {
    broker.rejection = (name) => (name === 'EndTxn' ? 'TRANSACTION_ABORTABLE' : undefined)
    await producer.begin()
    await producer.send('orders', { value: 'a' })
    expect([await producer.commit().catch(recoveryOf), await producer.abort().catch(recoveryOf)]).toEqual([
      'abortable',
      'fatal',
    ])
  }))

it('bumps the epoch after an unanswered EndTxn, which could end the next transaction (KAFKA-17754)', () =>
  play(async (broker, producer, client) => {
    let endCount = 0
    broker.rejection = (name) => {
      if (name === 'EndTxn' && endCount++ === 0) client.cluster.closeConnections('coordinator')
      return undefined
    }
    await producer.transaction((transaction) => transaction.send('orders', { value: 'a' }))
    expect(broker.requests.slice(-4)).toEqual(['EndTxn', 'FindCoordinator', 'EndTxn', 'InitProducerId'])
  }))

describe('after a commit whose first EndTxn was not answered', () => {
  const send = (producer: Producer) =>
    producer.transaction((transaction) => transaction.send('orders', { value: 'a', partition: 0 }))

  it.each(['COORDINATOR_LOAD_IN_PROGRESS', 'PRODUCER_FENCED'] as const)(
    'reports the commit as successful although the epoch bump fails with %s',
    (errorName) =>
      play(async (broker, producer, client) => {
        let endCount = 0
        broker.rejection = (name) => {
          if (name === 'EndTxn' && endCount++ === 0) client.cluster.closeConnections('coordinator')
          return name === 'InitProducerId' && endCount > 0 ? errorName : undefined
        }
        await send(producer)
        await expect(producer.begin()).rejects.toThrow()
        if (errorName === 'PRODUCER_FENCED') return
        broker.rejection = () => undefined
        const count = broker.requests.length
        await send(producer)
        expect(broker.requests.slice(count).slice(-4)).toEqual([
          'InitProducerId',
          'AddPartitionsToTxn',
          'Produce',
          'EndTxn',
        ])
      }),
  )
})

describe('a commit that a broker rejects with INVALID_TXN_STATE', () => {
  const commitAfter = (change: (broker: ModelBroker) => unknown) =>
    play(
      async (broker, producer) => {
        await producer.begin()
        await producer.send('orders', { value: 'a', partition: 0 })
        broker.rejection = (name, nodeId) => (name === 'EndTxn' && nodeId === 1 ? 'INVALID_TXN_STATE' : undefined)
        await change(broker)
        const error = await producer.commit().catch((cause) => cause.errorName)
        return { error, attempts: broker.requests.filter((name) => name === 'EndTxn').length }
      },
      { nodeCount: 2 },
    )

  it('goes to the new coordinator if that broker does not know yet that it was replaced', async () => {
    const result = await commitAfter((broker) => {
      broker.coordinatorId = 2
      broker.staleNodes.add(1)
    })
    expect(result).toEqual({ error: undefined, attempts: 2 })
  })

  it('fails at once if that broker is the coordinator', async () => {
    expect(await commitAfter(() => {})).toEqual({ error: 'INVALID_TXN_STATE', attempts: 1 })
  })

  it('fails with that error if no other broker responds', async () => {
    const result = await commitAfter((broker) => broker.close())
    expect(result).toEqual({ error: 'INVALID_TXN_STATE', attempts: 1 })
  })
})

describe('an abort that the coordinator rejects with INVALID_TXN_STATE', () => {
  const record = { value: 'a', partition: 0 }

  it.each(['CONCURRENT_TRANSACTIONS', 'TOPIC_AUTHORIZATION_FAILED'] as const)(
    'succeeds if the first partition was rejected with %s (KAFKA-18464)',
    (errorName) =>
      play(async (broker, producer, client) => {
        broker.rejection = (name) => {
          if (name === 'EndTxn') return 'INVALID_TXN_STATE'
          return name === 'AddPartitionsToTxn' ? errorName : undefined
        }
        await producer.begin()
        const sending = Promise.allSettled([producer.send('orders', record)])
        await client.clock.sleep(200)
        await producer.abort()
        broker.rejection = () => undefined
        await client.clock.sleep(1_000)
        expect(broker.requests.at(-1)).not.toBe('AddPartitionsToTxn')
        expect(await sending).toMatchObject([{ status: 'rejected' }])
        await producer.transaction((transaction) => transaction.send('orders', record))
        expect(broker.logs[0]).toEqual(['a'])
      }),
  )

  it('fails if the transaction has records, which may be committed', () =>
    play(async (broker, producer) => {
      await producer.begin()
      await producer.send('orders', record)
      broker.rejection = () => 'INVALID_TXN_STATE'
      await expect(producer.abort()).rejects.toMatchObject({ errorName: 'INVALID_TXN_STATE' })
    }))
})

it('ends a transaction that only an unanswered AddOffsetsToTxn has begun, because a new epoch would fence it', () =>
  play(async (broker, producer) => {
    let aborting: Promise<void> | undefined
    broker.rejection = (name) => {
      if (name === 'AddOffsetsToTxn') aborting = producer.abort()
      return undefined
    }
    await producer.begin()
    await expect(producer.sendOffsets([{ topic: 'orders', partition: 0, offset: 5 }], 'readers')).rejects.toThrow(
      'aborted',
    )
    await aborting
    expect(broker.requests.slice(-2)).toEqual(['EndTxn', 'InitProducerId'])
  }))
