export { RESULT_BYTES_DEFAULT, RESULT_BYTES_MIN } from './bounded-result.ts'
export { type McpOptions, type RunningMcpServer, serveStdio, startMcpServer } from './mcp-server.ts'
