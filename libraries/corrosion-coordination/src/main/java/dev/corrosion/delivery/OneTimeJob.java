package dev.corrosion.delivery;

/**
 * A runner, or a job without a repeating schedule.
 *
 * @param group application to which the name belongs; empty if it has no name
 * @param isGroupChosen whether the annotation names the group, and so says whose job this is
 * @param type name of the class that has the method
 */
public record OneTimeJob(String name, String group, boolean isGroupChosen, String type) {}
