import * as databases from './index.ts'

const { jdbcSink, ...others } = databases

/** All plug-ins of this package. Both JDBC sinks have the short name JdbcSinkConnector, which selects the first. */
export const databasePlugins = [jdbcSink, ...Object.values(others)]
