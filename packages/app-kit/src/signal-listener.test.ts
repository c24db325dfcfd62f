import { EventEmitter } from 'node:events'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { onStopSignal } from './signal-listener.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

it('ignores an immediate repeat, and forces the stop at a later signal', () => {
  const [source, onStop, onForce] = [new EventEmitter(), vi.fn(), vi.fn()]
  onStopSignal({ source, onStop, onForce })
  for (const signal of ['SIGTERM', 'SIGTERM', 'SIGINT']) source.emit(signal, signal)
  expect([onStop.mock.calls, onForce.mock.calls]).toEqual([[['SIGTERM']], []])
  vi.runAllTimers()
  source.emit('SIGINT', 'SIGINT')
  expect(onForce.mock.calls).toEqual([['SIGINT']])
})

it('absorbs a repeat after the work has ended, and then restores the default action', () => {
  const source = new EventEmitter()
  const release = onStopSignal({ source, onStop: vi.fn() })
  source.emit('SIGTERM', 'SIGTERM')
  release()
  expect(source.listenerCount('SIGTERM')).toBe(1)
  vi.runAllTimers()
  expect(source.listenerCount('SIGTERM')).toBe(0)
})
