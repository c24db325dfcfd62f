import type { CompanionKind } from './companion.ts'

/**
 * The servers that `--with` can run in the broker's process. Each is imported only when requested. They stop in the
 * reverse order of this list.
 */
export const companionKinds: ReadonlyMap<string, CompanionKind> = new Map<string, CompanionKind>([
  [
    'schema-registry',
    {
      defaultAddress: '127.0.0.1:8081',
      label: 'schemas on',
      hasOwnLogin: true,
      start: async (context) => (await import('./registry-companion.ts')).startRegistryCompanion(context),
    },
  ],
  [
    'rest',
    {
      defaultAddress: '127.0.0.1:8082',
      label: 'rest on',
      hasOwnLogin: false,
      start: async (context) => (await import('./rest-companion.ts')).startRestCompanion(context),
    },
  ],
  [
    'connect',
    {
      defaultAddress: '127.0.0.1:8083',
      label: 'connect on',
      hasOwnLogin: true,
      start: async (context) => (await import('./connect-companion.ts')).startConnectCompanion(context),
    },
  ],
  [
    'sql',
    {
      defaultAddress: '127.0.0.1:8088',
      label: 'sql on',
      hasOwnLogin: true,
      start: async (context) => (await import('./sql-companion.ts')).startSqlCompanion(context),
    },
  ],
  [
    'tables',
    {
      defaultAddress: '127.0.0.1:8181',
      label: 'tables on',
      hasOwnLogin: true,
      start: async (context) => (await import('./tables-companion.ts')).startTablesCompanion(context),
    },
  ],
  [
    'console',
    {
      defaultAddress: '127.0.0.1:8080',
      label: 'console on',
      hasOwnLogin: false,
      start: async (context) => (await import('./console-companion.ts')).startConsoleCompanion(context),
    },
  ],
])
