/**
 * Allocates ports for test servers. A port must stay free until its server starts and while it restarts.
 *
 * The ports are below the kernel's ephemeral range. A process claims a block of ports by listening on the first one, so
 * two processes never allocate the same port.
 */
import { randomInt } from 'node:crypto'
import { createServer, type Server } from 'node:net'
import { ToolError } from './tool-error.ts'

const FIRST_PORT = 10_240
const BLOCK_SIZE = 128
const BLOCK_COUNT = 176
/** The checks of earlier releases must use these ports, because their stored data names them. */
const RESERVED = { first: 29_184, end: 29_696 }

/** The unallocated part of the most recently claimed block. */
let block = { next: 0, end: 0 }
let lastTurn: Promise<unknown> = Promise.resolve()

export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, freePort))
}

/** Reserves a port and the one after it, which a single-node broker uses for its controller listener. */
export function freePort(): Promise<number> {
  return freePortRange(2)
}

/** Reserves `size` consecutive ports and returns the first. */
export function freePortRange(size: number): Promise<number> {
  if (size >= BLOCK_SIZE) throw new RangeError(`at most ${BLOCK_SIZE - 1} ports in a row can be reserved, not ${size}`)
  const range = lastTurn.then(() => takeRange(size))
  lastTurn = Promise.allSettled([range])
  return range
}

async function takeRange(size: number): Promise<number> {
  for (;;) {
    if (block.next + size > block.end) block = await claimBlock()
    const first = block.next
    block.next += size
    const areFree = await Promise.all(Array.from({ length: size }, (_, index) => isFree(first + index)))
    if (areFree.every(Boolean)) return first
  }
}

async function claimBlock(): Promise<typeof block> {
  const start = randomInt(BLOCK_COUNT)
  for (let tried = 0; tried < BLOCK_COUNT; tried += 1) {
    const first = FIRST_PORT + ((start + tried) % BLOCK_COUNT) * BLOCK_SIZE
    if (first >= RESERVED.first && first < RESERVED.end) continue
    const claim = await listen(first)
    if (claim === undefined) continue
    claim.unref()
    return { next: first + 1, end: first + BLOCK_SIZE }
  }
  throw new ToolError(`all ports from ${FIRST_PORT} to ${FIRST_PORT + BLOCK_COUNT * BLOCK_SIZE - 1} are claimed`)
}

async function isFree(port: number): Promise<boolean> {
  const server = await listen(port)
  if (server === undefined) return false
  await new Promise((resolve) => server.close(resolve))
  return true
}

/** Listens on the port. Returns `undefined` if the port is in use. */
function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy())
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(undefined)
      else reject(error)
    })
    server.listen(port, '127.0.0.1', () => resolve(server))
  })
}
