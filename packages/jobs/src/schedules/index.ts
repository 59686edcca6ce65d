export type { ScheduleStatus, Schedules } from '@nodosum/kernel/internal'
export type { ScheduleContext, ScheduleOptions } from './definition.ts'
export { ScheduleService } from './schedule-service.ts'
