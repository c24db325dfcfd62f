// Sends failing logins to the benchmark's own broker at a steady rate, and prints how many were rejected. Arguments:
// PORT RATE SECONDS HEX-OF-THE-LOGIN.
import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'

const [port, rate, seconds] = process.argv.slice(2, 5).map(Number)
const login = Buffer.from(process.argv[5], 'hex')
const startedAt = performance.now()
let startedCount = 0
let refusedCount = 0

function attempt() {
  const socket = connect({ host: '127.0.0.1', port, noDelay: true })
  let answer = ''
  socket.on('data', (chunk) => {
    answer += chunk
  })
  socket.on('error', () => socket.destroy())
  socket.on('close', () => {
    if (answer.includes('Authentication failed')) refusedCount += 1
  })
  socket.write(login)
}

while (performance.now() - startedAt < seconds * 1000) {
  for (const due = ((performance.now() - startedAt) * rate) / 1000; startedCount < due; startedCount += 1) attempt()
  await delay(1)
}
process.on('exit', () => console.log(refusedCount))
