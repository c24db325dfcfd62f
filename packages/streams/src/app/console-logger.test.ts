import { expect, onTestFinished, test, vi } from 'vitest'
import { consoleLogger } from './console-logger.ts'

test('prints only warnings and errors, with escaped fields', () => {
  const printed: string[] = []
  const levels = ['debug', 'info', 'warn', 'error'] as const
  onTestFinished(() => void vi.restoreAllMocks())
  for (const level of levels) vi.spyOn(console, level).mockImplementation((line) => printed.push(`${level} ${line}`))
  for (const level of levels) consoleLogger[level]({ count: 1, absent: undefined, error: new Error('a\nb') }, 'failed')
  expect(printed).toEqual(
    ['warn', 'error'].map((level) => `${level} @ottla/streams: failed count=1 error="Error: a\\nb"`),
  )
})
