import { describe, expect, it } from 'vitest'
import { RequestMemory } from './request-memory.ts'

class User {
  calls = 0
  onMemory(): void {
    this.calls += 1
  }
}

describe('RequestMemory', () => {
  it('pauses readers at the limit, and resumes all of them once there is room', () => {
    const memory = new RequestMemory(100)
    const [one, two] = [new User(), new User()]
    memory.takeWhole(99)
    expect(memory.mayRead(one)).toBe(true)
    memory.takeWhole(1)
    expect(memory.mayRead(one)).toBe(false)
    expect(memory.mayRead(two)).toBe(false)
    memory.releaseWhole(10)
    expect([one.calls, two.calls]).toEqual([0, 0])
    memory.releaseWhole(20)
    expect([one.calls, two.calls]).toEqual([1, 1])
    expect(memory.mayRead(one)).toBe(true)
  })

  it('admits partial requests one at a time, oldest first, when they alone fill the memory', () => {
    const memory = new RequestMemory(100)
    const [one, two] = [new User(), new User()]
    memory.receive(one, 60, 60, 0)
    memory.receive(two, 60, 60, 0)
    expect(one.calls).toBe(1)
    expect(memory.mayRead(one)).toBe(true)
    expect(memory.mayRead(two)).toBe(false)
    // The first request is now complete, and no other is admitted while it runs.
    memory.receive(one, -60, 0, 60)
    expect(memory.mayRead(one)).toBe(false)
    expect(two.calls).toBe(0)
    memory.releaseWhole(60)
    expect(memory.isShort).toBe(false)
    expect(two.calls).toBe(1)
  })

  it('admits the next connection when the admitted one closes', () => {
    const memory = new RequestMemory(100)
    const [one, two, three] = [new User(), new User(), new User()]
    for (const user of [one, two, three]) memory.receive(user, 80, 80, 0)
    expect(memory.mayRead(two)).toBe(false)
    memory.receive(one, -80, 0, 0)
    memory.leave(one)
    expect(two.calls).toBe(1)
    expect(memory.mayRead(two)).toBe(true)
    expect(memory.mayRead(three)).toBe(false)
  })

  it('waits for complete requests before it admits a partial one', () => {
    const memory = new RequestMemory(100)
    const one = new User()
    memory.takeWhole(50)
    memory.receive(one, 60, 60, 0)
    expect(memory.mayRead(one)).toBe(false)
    memory.takeWhole(10)
    memory.releaseWhole(20)
    expect(memory.mayRead(one)).toBe(false)
    memory.releaseWhole(40)
    expect(one.calls).toBe(1)
  })
})

it("reads a bounded amount from a broker, whose waiting fetch does not delay a client's partial request", () => {
  const memory = new RequestMemory(100)
  const [client, follower] = [new User(), Object.assign(new User(), { wholeBytes: 10, partialBytes: 0 })]
  memory.addBroker(follower)
  memory.receive(follower, 0, 0, 10)
  memory.receive(client, 100, 100, 0)
  expect([memory.mayRead(client), memory.mayRead(follower)]).toEqual([true, true])
  follower.partialBytes = 1024 * 1024
  expect(memory.mayRead(follower)).toBe(false)
})
