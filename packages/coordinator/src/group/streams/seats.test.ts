import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { leastLoaded, type Process, type Seat, SeatQueue } from './seats.ts'

it('finds the same seat as a linear search while loads grow', () => {
  const { random } = new World('seats').node('test').platform
  const processes = Array.from({ length: 9 }, (): Process<null> => ({ seats: [], tasks: new Set() }))
  const seats = Array.from({ length: 30 }, (_, index): Seat<null> => {
    const seat = { member: null, index, process: processes[random.integer(processes.length)]!, tasks: new Map() }
    seat.process.seats.push(seat)
    return seat
  })
  const queue = new SeatQueue(seats)
  for (let step = 0; step < 600; step++) {
    const task = `0_${random.integer(80)}`
    const free = seats.filter(({ process }) => !process.tasks.has(task))
    const found = queue.without(task)
    expect(found?.index).toBe(leastLoaded(free)?.index)
    const taker = random.integer(3) === 0 ? free.at(-1) : found
    taker?.tasks.set(task, 'standby')
    taker?.process.tasks.add(task)
  }
})
