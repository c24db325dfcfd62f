// An HTTP proxy on loopback that delays each request. Arguments: the server's port and the delay in milliseconds.
// It prints its own port.
import { Agent, createServer, request } from 'node:http'
import { pipeline } from 'node:stream'

const [port, delayMs] = process.argv.slice(2).map(Number)
const agent = new Agent({ keepAlive: true })

const server = createServer((incoming, outgoing) => {
  const { method, url: path, headers } = incoming
  const dropOnError = (error) => error && outgoing.destroy()
  setTimeout(() => {
    const forwarded = request({ host: '127.0.0.1', port, agent, method, path, headers }, (response) => {
      pipeline(response, outgoing.writeHead(response.statusCode, response.headers), dropOnError)
    })
    forwarded.on('error', dropOnError)
    pipeline(incoming, forwarded, dropOnError)
  }, delayMs)
})
server.listen(0, '127.0.0.1', () => console.log(server.address().port))
