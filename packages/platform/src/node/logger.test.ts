import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import pino from 'pino'
import { expect, it } from 'vitest'
import { Secret } from '../settings/config.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { createLogger, type LogOptions } from './logger.ts'
import { fromPino } from './pino-logger.ts'

/** Returns the lines that pino writes, and checks that they are the same without pino. */
function written(options: LogOptions, use: (logger: ReturnType<typeof createLogger>) => void): string[] {
  const [lines, fallback] = [{ pino }, {}].map((library) => {
    const all: string[] = []
    use(createLogger({ ...options, ...library, destination: { write: (line) => all.push(line) } }))
    return all
  })
  const removeTime = (line: string) => line.replace(/[\dT-]+:\d\d:[\d.]+/, '')
  expect(fallback!.map(removeTime)).toEqual(lines!.map(removeTime))
  return lines!
}

it('writes one object per line, with the fields of the parents', () => {
  const [line] = written({}, (logger) =>
    logger.child({ brokerId: 1 }).child({ topic: 't' }).info({ partition: 3 }, 'became leader'),
  )
  const { time, ...rest } = JSON.parse(line as string)
  expect(rest).toEqual({ level: 'info', brokerId: 1, topic: 't', partition: 3, msg: 'became leader' })
  expect(new Date(time).toISOString()).toBe(time)
})

it('omits lines below the level, and reports that through isEnabled', () => {
  const lines = written({ level: 'warn' }, (logger) => {
    logger.info({}, 'no')
    logger.warn({}, 'yes')
    expect([logger.isEnabled('info'), logger.isEnabled('warn'), logger.isEnabled('error')]).toEqual([false, true, true])
  })
  expect(lines.map((line) => JSON.parse(line).msg)).toEqual(['yes'])
})

it('logs an error with its cause, and redacts secrets', () => {
  const error = new Error('could not open', { cause: new Error('no such file') })
  const [line] = written({}, (logger) => logger.error({ error, password: new Secret('hunter2') }, 'failed'))
  const parsed = JSON.parse(line as string)
  expect(parsed.error).toMatchObject({ message: 'could not open', cause: { message: 'no such file' } })
  expect(parsed.password).toBe('[redacted]')
})

it('escapes control characters in the plain format', () => {
  const [line] = written({ format: 'plain' }, (logger) => logger.warn({ group: 'a\x1b[2J\x9b\u202e' }, 'joined'))
  expect(line).toContain('group=a\\u001b[2J\\u009b\\u202e')
})

it('writes the plain format for terminals', () => {
  const lines = written({ format: 'plain' }, (logger) => {
    logger.warn({ topic: 'orders', text: 'two words', isr: [1, 2] }, 'shrank')
    logger.info({}, 'ready')
    logger.error({ error: new Error('boom') }, 'failed')
  })
  expect(lines[0]).toMatch(/^\d\d:\d\d:\d\d\.\d{3} WARN {2}shrank {2}topic=orders text="two words" isr=\[1,2\]\n$/)
  expect(lines[1]).toMatch(/^[\d:.]+ INFO {2}ready\n$/)
  expect(lines[2]).toMatch(/^[\d:.]+ ERROR failed\nError: boom\n {4}at /)
})

it('logs the message and remedy of an error that has a remedy, without its stack', () => {
  const cause = new Error('no space left')
  const error = Object.assign(new Error('cannot write', { cause }), { remedy: 'make room' })
  const [json] = written({}, (logger) => logger.warn({ error }, 'write failed'))
  const parsed = JSON.parse(json as string).error
  expect(parsed).toMatchObject({ message: 'cannot write', remedy: 'make room', cause: { message: 'no space left' } })
  expect([parsed.stack, parsed.cause.stack]).toEqual([undefined, undefined])
  const [plain] = written({ format: 'plain' }, (logger) => logger.warn({ error }, 'write failed'))
  expect(plain).toMatch(/ WARN {2}write failed\n {2}cannot write\n {2}make room\n$/)
})

it('logs cycles, 64-bit integers, and an error that is only a string', () => {
  const node: Record<string, unknown> = { id: 1 }
  node.self = node
  const [line] = written({}, (logger) => logger.warn({ node, id: 2n ** 60n, error: 'NOT_COORDINATOR' }, 'odd'))
  expect(line).toContain(
    ',"node":{"id":1,"self":"[Circular]"},"id":1152921504606846976,"error":"NOT_COORDINATOR","msg"',
  )
})

it('appends to a file in a directory that it creates', ({ onTestFinished }) => {
  const directory = temporaryDirectory(onTestFinished)
  const destination = join(directory, 'logs', 'broker.log')
  for (const message of ['first', 'second']) createLogger({ destination }).info({}, message)
  expect(readFileSync(destination, 'utf8')).toMatch(/"msg":"first"}\n.*"msg":"second"}\n$/)
})

it('rejects an unknown level', () => {
  expect(() => createLogger({ level: 'loud' as 'info' })).toThrow('loud is not a log level')
})

it('redacts fields by name, also those of a child logger, without changing the logged object', () => {
  let line = ''
  const headers = { authorization: 'Basic hunter2', host: 'shop' }
  const logger = createLogger({ pino, destination: { write: (text) => (line = text) } })
  logger.child({ token: 'hunter2' }).info({ headers, none: null }, '100%s')
  expect(line).toContain(
    '"token":"[redacted]","headers":{"authorization":"[redacted]","host":"shop"},"none":null,"msg":"100%s"',
  )
  expect(headers.authorization).toBe('Basic hunter2')
})

it("writes to an application's pino logger, with errors, masked URLs and a level of its own", () => {
  const lines: unknown[] = []
  const logger = fromPino(pino({ redact: ['user'] }, { write: (line) => void lines.push(JSON.parse(line)) }))
  logger.withLevel!('debug').debug({ user: 'ann', cause: new Error('https://ann:hun"ter2@db is down') }, 'failed')
  logger.debug({}, 'below the level')
  expect(lines).toMatchObject([
    { level: 20, user: '[Redacted]', cause: { message: 'https://ann:[redacted]@db is down' } },
  ])
})
