export { brokerFaultQuery, brokerFaultReport } from './generated/records/internal.ts'
