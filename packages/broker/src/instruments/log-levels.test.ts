import { createLogger } from '@ottla/platform/node'
import { expect, it } from 'vitest'
import { LogLevels } from './log-levels.ts'

it('changes the levels of existing loggers, even below the initial level, and inherits from parent loggers', () => {
  const lines: string[] = []
  const levels = new LogLevels(
    createLogger({ level: 'info', destination: { write: (line) => lines.push(JSON.parse(line).msg) } }),
  )
  const ofLog = levels.root.child({ logger: 'kafka.log' }).child({ topic: 't' })
  ofLog.debug({}, 'at the start')
  levels.set('kafka', 'DEBUG')
  ofLog.debug({}, 'inherited')
  levels.root.debug({}, 'of the root')
  levels.set('kafka.log', 'OFF')
  ofLog.error({}, 'switched off')
  levels.set('kafka.log', undefined)
  ofLog.debug({}, 'inherited again')
  expect(lines).toEqual(['inherited', 'inherited again'])
  expect(levels.levelOf('kafka.request.logger')).toBe('WARN')
})
