// A stage of the planner builds on all earlier ones, so it gives them to its files and to its users.
@_exported import SQLiteWriter
