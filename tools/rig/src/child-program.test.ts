import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { expect, it, onTestFinished, vi } from 'vitest'
import { runProgram } from './child-program.ts'

it.runIf(process.platform === 'linux')('ends the servers of a program that times out', { tags: 'slow' }, async () => {
  const observer = createServer().listen(0, '127.0.0.1')
  await once(observer, 'listening')
  onTestFinished(() => {
    vi.useRealTimers()
    observer.close()
  })
  const server = `require('net').connect(${(observer.address() as AddressInfo).port}, '127.0.0.1')`
  const program = `require('child_process').spawn(process.execPath, ['-e', process.argv[1]], { detached: true })`
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  const running = runProgram(process.execPath, ['-e', program, server], { timeoutMs: 1000 })
  const [socket] = (await once(observer, 'connection')) as [Socket]
  onTestFinished(() => void socket.destroy())
  const closed = once(socket.resume(), 'close')
  vi.advanceTimersByTime(1000)
  await expect(running).rejects.toThrow('was not done after 1000 ms')
  await closed
})
