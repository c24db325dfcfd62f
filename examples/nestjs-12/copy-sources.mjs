import { cpSync } from 'node:fs'

// TypeScript emits ES modules only for files inside a `"type": "module"` package, so copy the sources here.
cpSync('../nestjs/src', 'dist/src', { recursive: true, filter: (path) => !path.endsWith('.test.ts') })
