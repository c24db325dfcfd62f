import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { runProgram } from '@ottla/rig'

const CONGESTION_CONTROL = '/proc/sys/net/ipv4/tcp_congestion_control'

/** The arguments of `unshare` that run a program in a new network namespace. The machine's own setting is untouched. */
const IN_NAMESPACE = ['-rn', 'sh', '-c', `ip link set lo up && echo reno > ${CONGESTION_CONTROL} && exec "$@"`, 'sh']

/** Settings that let the kernel tune the socket buffers. Ottla does so by default, and Kafka fixes them at 100 KB. */
export const KERNEL_TUNED_BUFFERS = { 'socket.send.buffer.bytes': '-1', 'socket.receive.buffer.bytes': '-1' }

/**
 * Runs this command again in a network namespace whose connections all use Reno, and returns its exit code. Returns
 * undefined if Reno is already in use or if no namespace can be made, and the caller then does the work itself.
 * The namespace reaches no other machine, so downloads must come first.
 */
export async function rerunWithReno(): Promise<number | undefined> {
  if ((congestionControl() ?? 'reno') === 'reno') return undefined
  const trial = await runProgram('unshare', [...IN_NAMESPACE, 'true']).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error
  })
  if (trial?.code !== 0) return undefined
  const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1)]
  const child = spawn('unshare', [...IN_NAMESPACE, ...command], { stdio: 'inherit' })
  // The signal is passed on, so that the child stops its brokers.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal))
  const [code] = await once(child, 'exit')
  return code ?? 1
}

/** Says which congestion control the connections of each broker use. */
export function describeCongestionControl(): string {
  const name = congestionControl() ?? "the system's default"
  return name.startsWith('bbr')
    ? `${name}, but Ottla changes a local connection to reno at its first sendfile, so the fetch rows are not comparable`
    : `${name} for both brokers`
}

function congestionControl(): string | undefined {
  return existsSync(CONGESTION_CONTROL) ? readFileSync(CONGESTION_CONTROL, 'utf8').trim() : undefined
}
