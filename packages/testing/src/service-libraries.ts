// The published package has this module as one script with all its libraries, which saves a hundred installed packages.
export const loadRegistry = () => import('@ottla/schema-registry')
export const loadConnect = () => import('@ottla/connect/worker')
export const loadDatabasePlugins = () => import('@ottla/connect-databases/internal/plugins')
export const loadSql = () => Promise.all([import('@ottla/sql'), import('@ottla/sql/server'), import('@ottla/serdes')])
export const loadClient = () => import('@ottla/client')
export const loadDeclaredSyncs = () => import('@ottla/connect-databases/internal/declared-syncs')
export const loadApply = () => import('@ottla/operations/apply')
