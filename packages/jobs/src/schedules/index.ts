export type { ScheduleContext, ScheduleOptions } from './definition.ts'
export { ScheduleService, type ScheduleStatus, type Schedules } from './schedule-service.ts'
