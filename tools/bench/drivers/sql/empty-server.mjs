// Responds to every request with a fixed result of a lookup's size, and so shows the limit that Node sets for the SQL
// server: empty-server.mjs http|http2. Prints its port.
const [protocol] = process.argv.slice(2)
const headers = { 'content-type': 'application/vnd.ksqlapi.delimited.v1', 'x-content-type-options': 'nosniff' }
const [header, row] = ['header', 'row'].map((name) => `${name.padEnd(150)}\n`)
const sizedHeaders = { ...headers, 'content-length': header.length + row.length }

const server = (await import(`node:${protocol}`)).createServer((request, response) => {
  request.resume().on('end', () => {
    if (protocol === 'http') response.writeHead(200, sizedHeaders).end(header + row)
    // As in the SQL server, each line is a frame of its own.
    else response.writeHead(200, headers).write(header, () => response.end(row))
  })
})
server.listen(0, '127.0.0.1', () => console.log(String(server.address().port)))
