// @module-tag sim
import { expect, it } from 'vitest'
import { ReplicatedHistory } from './replicated-history.ts'

it('detects an offset whose record has changed', () => {
  const history = new ReplicatedHistory(2)
  history.acknowledged(0, 5, 'a')
  history.read(0, 5, 'a')
  history.read(1, 5, 'b')
  expect(history.endOf(0)).toBe(6)
  expect(() => history.read(0, 5, 'b')).toThrow('0@5 was a, and is read as b')
  expect(() => history.acknowledged(1, 5, 'c')).toThrow('1@5 was b, and is acknowledged as c')
})

it('detects two leaders in one epoch, and ignores an unavailable leader', () => {
  const history = new ReplicatedHistory(1)
  history.led(0, 3, 1)
  history.led(0, 3, -1)
  history.led(0, 4, 2)
  history.led(0, 3, 1)
  expect(history.epochOf(0)).toBe(4)
  expect(() => history.led(0, 4, 1)).toThrow('epoch 4 of partition 0 has two leaders, 2 and 1')
})
