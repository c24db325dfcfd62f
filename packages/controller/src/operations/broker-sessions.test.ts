import { describe, expect, it } from 'vitest'
import { brokerRecord, TestState } from '../testing/test-state.ts'
import { BrokerSessions } from './broker-sessions.ts'

const { image } = new TestState([
  brokerRecord({ id: 1 }),
  brokerRecord({ id: 2 }),
  brokerRecord({ id: 3 }),
  brokerRecord({ id: 4, isFenced: true }),
])
const broker = (id: number) => image.brokers.get(id)!
const start = () => new BrokerSessions({ ownBrokerId: 1, timeoutMs: 100, startMs: 1000 })

describe('BrokerSessions', () => {
  it('measures the timeout from the last heartbeat, or from activation if there was none', () => {
    const sessions = start()
    sessions.recordHeartbeat(broker(2), 0, 1090)
    expect(sessions.silent(image, 1100)).toEqual([])
    expect(sessions.silent(image, 1150).map(({ id }) => id)).toEqual([3])
    expect(sessions.silent(image, 1250).map(({ id }) => id)).toEqual([2, 3])
  })

  it('ignores a heartbeat from an earlier broker epoch', () => {
    const sessions = start()
    sessions.recordHeartbeat({ id: 2, epoch: broker(2).epoch - 1 }, 0, 1150)
    expect(sessions.silent(image, 1150).map(({ id }) => id)).toEqual([2, 3])
  })

  it('never treats the id of the local broker or of a fenced broker as taken', () => {
    const sessions = start()
    expect([1, 2, 3, 4].map((id) => sessions.isAlive(broker(id), 1050))).toEqual([false, true, true, false])
    expect([1, 2, 3, 4].map((id) => sessions.isAlive(broker(id), 1150))).toEqual([false, false, false, false])
  })

  it('returns the lowest metadata offset of the other brokers', () => {
    const sessions = start()
    expect(sessions.lowestActiveOffset(image, 1)).toBe(-1)
    sessions.recordHeartbeat(broker(2), 7, 1000)
    sessions.recordHeartbeat(broker(3), 5, 1000)
    sessions.recordHeartbeat(broker(3), 6, 1001)
    expect(sessions.lowestActiveOffset(image, 1)).toBe(6)
    const alone = new TestState([brokerRecord({ id: 1 })]).image
    expect(sessions.lowestActiveOffset(alone, 1)).toBe(Number.POSITIVE_INFINITY)
  })

  it('keeps the offset of a controlled shutdown until the broker registers again', () => {
    const sessions = start()
    sessions.recordHeartbeat(broker(2), 0, 1000)
    sessions.beganControlledShutdown(2, 42)
    expect(sessions.controlledShutdownOffset(2)).toBe(42)
    sessions.recordHeartbeat({ id: 2, epoch: 99 }, 0, 1000)
    expect(sessions.controlledShutdownOffset(2)).toBeUndefined()
  })
})
